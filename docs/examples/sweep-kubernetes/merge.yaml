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
          image: registry.example.com/etcdsim:1.3.0
          workingDir: /results
          command: [etcdsim, merge-reports, out]
          volumeMounts: [{ name: results, mountPath: /results }]
      volumes:
        - name: results
          persistentVolumeClaim: { claimName: etcdsim-sweep }
