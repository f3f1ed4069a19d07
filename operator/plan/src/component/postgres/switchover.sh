# A planned change of the primary is a delay and no error: its poolers hold their clients back until the next one serves.
# Runs in the pods of the members, and in bash, because a busy machine starts a Python too slowly:
#   leave               before a pod is stopped: a primary hands over first, while it still serves
#   hold                before Patroni stops Postgres
#   EVENT ROLE SCOPE    after Patroni has started or promoted Postgres

DATA=/data/postgres
# See start.py: whatever runs now is whole.
UNFINISHED=/data/.unfinished
# A pod of an earlier release has them in its environment.
if [ -n "$PASSWORDS" ]; then
  POOLER_USER=$POOLER_USER$(< "$PASSWORDS/login-suffix") POOLER_PASSWORD=$(< "$PASSWORDS/postgres-pooler")
  login=$REST_USER:$(< "$PASSWORDS/postgres-patroni")
else
  login=$PATRONI_RESTAPI_USERNAME:$PATRONI_RESTAPI_PASSWORD
fi
[ -z "$SHOP_TLS" ] ||
  export PGSSLMODE=verify-ca PGSSLROOTCERT=$SHOP_TLS/ca.crt PGSSLCERT=$SHOP_TLS/tls.crt PGSSLKEY=$SHOP_TLS/tls.key

# The status with which this member's Patroni answers within so many seconds: SECONDS METHOD PATH BODY
# While Patroni ends, its port is open and nobody answers.
patroni() {
  local header='' request
  [ "$2" = GET ] || header="Authorization: Basic $(printf %s "$login" | base64 -w 0)"$'\r\n'
  printf -v request '%s %s HTTP/1.0\r\n%sContent-Length: %d\r\n\r\n%s' "$2" "$3" "$header" "${#4}" "$4"
  if [ -n "$SHOP_TLS" ]; then
    exec 3< <(printf %s "$request" | timeout "$1" openssl s_client -quiet -connect "127.0.0.1:$REST_PORT" \
      -cert "$PGSSLCERT" -key "$PGSSLKEY" -no-CAfile -no-CApath -no-CAstore 2> /dev/null)
  else
    exec 3<> "/dev/tcp/127.0.0.1/$REST_PORT" || return
    printf %s "$request" >&3
  fi
  read -r -t "$1" _ status _ <&3
  echo "$status"
}

poolers() {
  while read -r address kind _; do
    [ "$kind" != STREAM ] || echo "$address"
  done < <(timeout 1 getent ahosts "$POOLERS")
}

# Patroni tells of a promotion before Postgres accepts writes. Each look takes processor time from that promotion.
until_writable() {
  until [ ! -e $DATA/standby.signal ] && [[ $(pg_controldata $DATA) == *'in production'* ]]; do
    sleep 0.2
  done
}

# What poolers are told.
hold() { echo 'PAUSE;'; }
resume() { echo 'SHOW DATABASES;'; echo 'RESUME;'; }
reconnect() { echo 'RECONNECT;'; }

# Sends one of these to a pooler within so many seconds, and logs in meanwhile: SECONDS FUNCTION ADDRESS
# Fails when it cannot be reached; a pooler that was not paused is no failure.
tell() {
  "$2" |
    PGPASSWORD=$POOLER_PASSWORD PGCONNECT_TIMEOUT=2 timeout "$1" \
      psql --no-psqlrc --host "$3" --port "$POOLER_PORT" --username "$POOLER_USER" pgbouncer
  [ $? -le 1 ]
}

# A pooler's sentinel has led it to this member's address long before, and a second wave of logins would be a second pause.
# One without still names the Service, which leads here by now.
lead_here() {
  local databases
  databases=$(tell 3 resume "$1") || return
  [[ $databases != *.svc* ]] || tell 3 reconnect "$1"
}

# A transaction that takes longer is cut off.
pause() {
  for address in $(poolers); do
    tell 1 hold "$address" &
  done
  wait
}

# Until all have been told: nobody else would do it. Patroni ends this script when something else happens.
lead_all_here() {
  local -A asked
  told=' '
  while true; do
    asked=() missed='' found=$(poolers)
    for address in $found; do
      [[ $told != *" $address "* ]] || continue
      lead_here "$address" &
      asked[$!]=$address
    done
    for process in "${!asked[@]}"; do
      if wait "$process"; then told+="${asked[$process]} "; else missed=yes; fi
    done
    [ -z "$found" ] || [ -n "$missed" ] || return
    sleep 1
  done
}

case "$*" in
  leave)
    # The operator has one primary after the other hand over. Without it, this one does so in the end. Patroni knows 503:
    # somebody else leads. Without slots there is no standby to wait for.
    # A node that shuts down deletes no pod, and may give it no more than 30 s.
    limit=20 is_asked=''
    while [ $SECONDS -lt $limit ]; do
      [ ! -e $DATA/standby.signal ] && [ "$(patroni 1 GET /leader)" != 503 ] || exit 0
      [ -n "$(ls -A $DATA/pg_replslot)" ] || break
      if [ $SECONDS -ge 10 ] && [ -z "$is_asked" ]; then
        is_asked=yes
        ! grace=$(timeout 8 python3 "${0%/*}/start.py" --grace-period) || limit=$((grace < 60 ? grace - 15 : 45))
      fi
      sleep 1
    done
    # Patroni refuses when nobody could take over.
    patroni 25 POST /switchover "{\"leader\": \"$POD_NAME\"}"
    ;;
  hold)
    # Another primary may be serving already, and nobody would let the clients go on. Patroni need not know yet that it has
    # lost the lock, but then nothing can be committed here.
    [ ! -e $DATA/standby.signal ] || exit 0
    timeout 1 psql --no-psqlrc --command "select pg_logical_emit_message(true, 'hold', '')" < /dev/null > /dev/null &
    commit=$!
    [ "$(patroni 1 GET /leader)" = 200 ] && wait $commit && pause
    ;;
  *' primary '* | *' promoted '*)
    rm -f $UNFINISHED
    until_writable
    { sleep 1; python3 "${0%/*}/start.py" "$3"; } &
    [ "$1" != on_role_change ] || sleep 2
    lead_all_here
    wait
    ;;
  *)
    rm -f $UNFINISHED
    ;;
esac
exit 0
