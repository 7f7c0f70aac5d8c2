# The template of the batch jobs. The scenario submits six per minute, each with a random duration.
apiVersion: batch/v1
kind: Job
metadata:
  name: report
  namespace: batch
spec:
  backoffLimit: 3
  template:
    metadata:
      labels: { app: report }
    spec:
      restartPolicy: Never
      priorityClassName: batch
      tolerations:
        - { key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 30 }
        - { key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 30 }
      containers:
        - name: report
          image: registry.example.com/report:4.2
          resources:
            requests: { cpu: 1500m, memory: 4Gi }
