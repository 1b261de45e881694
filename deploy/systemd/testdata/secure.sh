# Writes what an operator of a secure cluster types into the settings, and a unit for the endpoint of the hook.
tidemark cert ca --cluster chat
tidemark cert node n1 --host 127.0.0.1
tidemark cert client admin
install -m 640 -g tidemark certs/ca.crt certs/node-n1.* /etc/tidemark/
cat >> /etc/tidemark/tidemark.yaml <<END
tls-cert: /etc/tidemark/node-n1.crt
tls-key: /etc/tidemark/node-n1.key
tls-ca: /etc/tidemark/ca.crt
trailing-time: 3h
END
cat >> /etc/tidemark-gateway/gateway.yaml <<END
ca: /etc/tidemark-gateway/ca.crt
token-file: /etc/tidemark-gateway/token
END
cat >> /etc/tidemark-search/search.env <<END
ARGS="--ca /etc/tidemark-search/ca.crt --token-file /etc/tidemark-search/token
  --prefix conv/"
END
cat >> /etc/tidemark-hooks/backend.env <<END
ARGS="--ca /etc/tidemark-hooks/ca.crt --token-file /etc/tidemark-hooks/token
  --url http://127.0.0.1:8080/tidemark --secret-file /etc/tidemark-hooks/backend.secret
  --prefix conv/ --events message,undelivered"
END
cat > /etc/systemd/system/backend.service <<END
[Service]
ExecStart=/usr/bin/perl /root/backend.pl
StandardOutput=append:/root/posted
[Install]
WantedBy=multi-user.target
END
