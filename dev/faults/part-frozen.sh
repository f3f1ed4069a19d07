# The pod of the part that is named as argument stands still: it takes connections and answers nothing.
victim=$(uid "$(pod "${2:?which part?}")")
defer signal CONT "$victim"
signal STOP "$victim"
