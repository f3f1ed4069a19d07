# A database is to move to a StorageClass that does not exist.
edit '{postgres: {payments: {storage: {className: mistyped}}}}'
tell FIELD=/spec/postgres/payments/storage/className CLUE=mistyped
