# One worker of `inventory` is killed again and again, for as long as its pod exists.
keep_crashing() { while sleep 3; do crash "$1" || true; done; }
serve keep_crashing "$(uid "$(pod inventory-work)")"
tell 'CLUE="exitCode":137'
