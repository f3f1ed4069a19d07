# A pod of each part that is named as argument is killed, and a quota keeps its successor away.
quota no-successor pods=1
for part in "${2:?which part?}" "${@:3}"; do
    victim=$(pod "$part")
    signal KILL "$(uid "$victim")"
    k delete pod "$victim" --grace-period 1 --timeout 2m
done
