# The pod of the part that is named as argument is killed, and a quota keeps its successor away.
victim=$(pod "${2:?which part?}")
quota no-successor pods=1
signal KILL "$(uid "$victim")"
k delete pod "$victim" --grace-period 1 --timeout 2m
