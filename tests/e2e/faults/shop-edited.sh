# The spec changes, and no pod is replaced for it.
edit '{maintenanceWindows: [{start: "02:00", duration: 2h}]}'
