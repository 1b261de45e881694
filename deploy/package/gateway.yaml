# Settings of the gateway. Each key is a flag of `tidemark gateway`: see `man tidemark-gateway`.
#
# As it is, this file serves loopback, for a node without certificates on this machine.
endpoints: 127.0.0.1:7400

# endpoints: 10.0.0.1:7400,10.0.0.2:7400,10.0.0.3:7400
# ca: /etc/tidemark-gateway/ca.crt
# token-file: /etc/tidemark-gateway/token
# device-listen: ":443"
# device-cert: /etc/tidemark-gateway/tls.crt
# device-key: /etc/tidemark-gateway/tls.key
# origins: https://chat.example.com
# admin-listen: 10.0.0.4:7406
