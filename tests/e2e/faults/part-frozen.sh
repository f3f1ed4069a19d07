# A pod of each part that is named as argument stands still: it takes connections and answers nothing.
for part in "${2:?which part?}" "${@:3}"; do
    victim=$(uid "$(pod "$part")")
    defer signal CONT "$victim"
    signal STOP "$victim"
done
