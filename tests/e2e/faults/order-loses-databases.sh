# The pods of `order` stay ready, but reach no database.
block output 5432,6432 $(pods order)
tell SERVICE=order 'CLUE=a synthetic order fails at'
