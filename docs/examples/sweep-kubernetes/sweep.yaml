apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: etcdsim-sweep
spec:
  accessModes: [ReadWriteMany]
  resources:
    requests: { storage: 10Gi }
---
apiVersion: batch/v1
kind: Job
metadata:
  name: etcdsim-sweep
spec:
  completionMode: Indexed
  completions: 50
  parallelism: 50
  backoffLimitPerIndex: 3
  podFailurePolicy:
    rules:
      # An evicted pod is replaced, and its successor skips the runs that have finished.
      - action: Ignore
        onPodConditions: [{ type: DisruptionTarget, status: "True" }]
      # Invalid input fails in the same way on every shard.
      - action: FailJob
        onExitCodes: { operator: In, values: [2] }
  podReplacementPolicy: Failed
  template:
    spec:
      restartPolicy: Never
      securityContext: { fsGroup: 1000 }
      containers:
        - name: etcdsim
          image: registry.example.com/etcdsim:1.3.0
          workingDir: /results
          env:
            - { name: SEEDS, value: 1..1000000 }
            # Must equal `completions`.
            - { name: SHARDS, value: "50" }
          command:
            - sh
            - -c
            - >-
              exec etcdsim fuzz --seeds "$SEEDS" --shard "$((JOB_COMPLETION_INDEX + 1))/$SHARDS"
              --jobs 1 --resume "out/$JOB_COMPLETION_INDEX.ndjson" --output out/shrunk
          resources:
            requests: { cpu: "1", memory: 1Gi }
          volumeMounts: [{ name: results, mountPath: /results }]
      volumes:
        - name: results
          persistentVolumeClaim: { claimName: etcdsim-sweep }
