apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: etcdsim-sweep
spec:
  accessModes: [ReadWriteMany]
  resources:
    requests: { storage: 1Gi }
---
apiVersion: batch/v1
kind: Job
metadata:
  name: etcdsim-sweep
spec:
  completionMode: Indexed
  completions: 10
  parallelism: 10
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
          image: registry.example.com/etcdsim:1.7.0
          # The image holds the scenarios, so a node must not use an earlier build.
          imagePullPolicy: Always
          workingDir: /results
          env:
            - { name: SCENARIOS, value: /etcd-scenarios }
            # Lets a scenario in a subfolder extend a base above it.
            - { name: ETCDSIM_ALLOW_READ, value: /etcd-scenarios }
            # Each scenario runs with every seed, on each version that it lists.
            - { name: SEEDS, value: 1..1000 }
            # Must equal `completions`.
            - { name: SHARDS, value: "10" }
          command:
            - sh
            - -c
            - >-
              exec etcdsim fuzz "$SCENARIOS" --seeds "$SEEDS" --jobs 1
              --shard "$((JOB_COMPLETION_INDEX + 1))/$SHARDS"
              --resume "out/$JOB_COMPLETION_INDEX.ndjson" --output out/shrunk
          resources:
            requests: { cpu: "1", memory: 1Gi }
          volumeMounts: [{ name: results, mountPath: /results }]
      volumes:
        - name: results
          persistentVolumeClaim: { claimName: etcdsim-sweep }
