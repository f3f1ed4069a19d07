# A worker of `inventory` crashes.
signal KILL "$(uid "$(pod inventory-work)")"
