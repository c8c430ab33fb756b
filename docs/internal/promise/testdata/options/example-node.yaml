command: node billing.js
postgres: empty # the program creates its table
claim: at-least-once,exactly-once
