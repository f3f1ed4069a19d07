# The containers of a pod are killed: POD
crash "$(uid "${2:?which pod?}")"
