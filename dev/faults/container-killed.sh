# The worker of `recommendation` crashes.
signal KILL "$(uid "$(pod recommendation-work)")"
