# The workers of `user` take messages, but reach no database.
block output 5432,6432 $(pods user-work)
