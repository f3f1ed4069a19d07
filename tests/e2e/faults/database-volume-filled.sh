# A file leaves 8 % of a primary's volume free.
keep_spec
primary=$(pod payments-0 primary)
size=$(gibibytes "$primary")
fill "$primary" /data $((size * 1024 * 8 / 100))
tell DATABASE=payments "SIZE=$((size + size / 7 + 1))Gi" CLUE=ballast
