# The worker of `recommendation` takes no connections, so its probes fail.
worker=$(pod recommendation-work)
block input 1-32767 "$worker"
tell "POD=$worker" CLUE=service/recommendation
