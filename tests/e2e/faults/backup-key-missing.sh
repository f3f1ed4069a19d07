# Backups are turned on, and nobody creates the Secret with their key. That restarts the databases, and so does the undoing.
defer k delete secret forgotten-key --ignore-not-found
edit "{storage: {buckets: [pictures, backups]}, backup: {store: null, bucket: backups, path: /$EPOCHSECONDS, keySecretRef: {name: forgotten-key}}}"
k wait shop "$SHOP" --for 'jsonpath={.status.conditions[?(@.type=="Recoverable")].reason}=SecretMissing' --timeout 10m
k wait shop "$SHOP" --for condition=Reconciling=false --timeout 15m
tell SECRET=forgotten-key "KEY=$(openssl rand -hex 32)" CLUE=forgotten-key
