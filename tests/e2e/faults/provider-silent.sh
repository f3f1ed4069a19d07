# A setting makes the payment provider answer no call.
edit '{services: {payment: {env: {PAYMENT_TEST_TIMEOUT_PERCENT: "100"}}}}'
tell FIELD=/spec/services/payment/env/PAYMENT_TEST_TIMEOUT_PERCENT 'CLUE=no answer in time'
