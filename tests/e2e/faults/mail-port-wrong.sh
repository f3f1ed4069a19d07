# The mail server listens on another port than the spec says.
/usr/bin/python3 -c 'import aiosmtpd' || { echo 'install python3-aiosmtpd'; exit 1; }
serve /usr/bin/python3 -m aiosmtpd --nosetuid --listen "$HOST_ADDRESS:2525" --class aiosmtpd.handlers.Sink
edit "{email: {host: '$HOST_ADDRESS', port: 2526, tls: none, from: shop@example.com}}"
tell "SMTP_HOST=$HOST_ADDRESS" SMTP_PORT=2525 CLUE=refused
