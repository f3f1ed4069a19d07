# One worker of `inventory` is killed again and again, for as long as its pod exists.
crash() { while sleep 3; do
    for pid in $(processes "$1"); do grep -qsx pause "/proc/$pid/comm" || kill -s KILL "$pid" || true; done
done; }
serve crash "$(uid "$(pod inventory-work)")"
tell 'CLUE="exitCode":137'
