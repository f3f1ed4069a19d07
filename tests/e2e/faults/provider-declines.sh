# A setting makes the payment provider decline every card.
edit '{services: {payment: {env: {PAYMENT_TEST_DECLINE_PERCENT: "100"}}}}'
tell FIELD=/spec/services/payment/env/PAYMENT_TEST_DECLINE_PERCENT 'CLUE=the merchant account is closed'
