# The worker of `reconciliation` reaches no database.
block output 5432,6432 $(pods reconciliation-work)
tell CLUE=round:
