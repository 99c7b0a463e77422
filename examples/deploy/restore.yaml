# Runs `raftlog restore` on the volume of one stopped member of kubernetes.yaml.
# Each member needs its own job, because their volumes can be in different zones.
# docs/operate/kubernetes.md shows how to fill in the two variables with envsubst.
apiVersion: batch/v1
kind: Job
metadata:
  name: restore-${MEMBER}
  labels:
    app: orders-restore
spec:
  backoffLimit: 0 # a refused restore needs an operator
  template:
    metadata:
      labels:
        app: orders-restore # with the members' label, the Services would route requests to this pod
    spec:
      restartPolicy: Never
      # The restored files must belong to the members' user.
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: restore
          image: registry.example.com/orders:1 # the image that the members will start with
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          command:
            - sh
            - -c
            - exec raftlog restore /backup --dir /data/node --cluster orders --id ${MEMBER} ${OPTIONS}
          resources:
            requests:
              cpu: "1"
              memory: 1Gi
            limits:
              memory: 1Gi
          volumeMounts:
            - name: data
              mountPath: /data
            - name: backup
              mountPath: /backup
      volumes:
        - name: data
          persistentVolumeClaim:
            claimName: data-${MEMBER}
        - name: backup
          persistentVolumeClaim:
            claimName: orders-backup
