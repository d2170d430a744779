apiVersion: v1
kind: Pod
metadata:
  name: client
spec:
  restartPolicy: Never
  terminationGracePeriodSeconds: 1
  securityContext: { runAsNonRoot: true, seccompProfile: { type: RuntimeDefault } }
  containers:
    - name: client
      image: "@IMAGE@"
      imagePullPolicy: IfNotPresent
      args: [ coterie ]
      securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ ALL ] } }
      volumeMounts:
        - { name: program, mountPath: /usr/lib/coterie/coterie.dll, subPath: coterie.dll }
        - { name: auth, mountPath: /auth }
        - { name: tls, mountPath: /tls }
  volumes:
    - { name: program, configMap: { name: client } }
    - { name: auth, secret: { secretName: coterie-auth } }
    - { name: tls, secret: { secretName: coterie-tls, items: [ { key: ca.crt, path: ca.crt } ] } }
