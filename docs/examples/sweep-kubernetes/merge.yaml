apiVersion: batch/v1
kind: Job
metadata:
  name: etcdsim-merge
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      securityContext: { fsGroup: 1000 }
      containers:
        - name: etcdsim
          image: registry.example.com/etcdsim:1.7.0
          workingDir: /results
          command: [etcdsim, merge-reports, out]
          resources:
            # Merging 100,000 runs takes 0.6 GB, and a million take 3.8 GB.
            requests: { memory: 1Gi }
          volumeMounts: [{ name: results, mountPath: /results }]
      volumes:
        - name: results
          persistentVolumeClaim: { claimName: etcdsim-sweep }
