# Writes the file of a deployment on one machine, and a unit for the endpoint of the hook.
cat > chat.yaml <<END
cluster: chat
machines: {n1: 127.0.0.1}
nodes: {machines: n1}
gateways: {machines: n1}
search: {machines: n1, prefix: conv/}
hooks:
  backend: {machines: n1, url: "http://127.0.0.1:8080/tidemark", prefix: conv/, events: [message, undelivered]}
backups: {machines: n1, to: "file:///var/backups/tidemark/current/", keep-for: 14d}
keys: [alice]
grants:
  - alice read,append conv/
END
cat > /etc/systemd/system/backend.service <<END
[Service]
ExecStart=/usr/bin/perl /root/backend.pl
StandardOutput=append:/root/posted
[Install]
WantedBy=multi-user.target
END
