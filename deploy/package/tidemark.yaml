# Settings of the node. Each key is a flag of `tidemark serve`: see `man tidemark-serve`.
#
# As it is, this file runs a cluster of one node on loopback. For a real cluster, change it before the first
# start: a node keeps its name and its cluster for good.
node-id: n1
# Below the user's own directory, so that `tidemark rebuild` can move it aside.
data-dir: /var/lib/tidemark/data
initial-cluster: n1=127.0.0.1:7401

# initial-cluster: n1=10.0.0.1:7401,n2=10.0.0.2:7401,n3=10.0.0.3:7401
# listen: 10.0.0.1:7400
# raft-listen: 10.0.0.1:7401
# http-listen: 10.0.0.1:7402
# tls-cert: /etc/tidemark/node-n1.crt
# tls-key: /etc/tidemark/node-n1.key
# tls-ca: /etc/tidemark/ca.crt
# tls-crl: /etc/tidemark/ca.crl

# An object store for old messages, the same on all nodes. Let only root and the group tidemark read the file with the
# keys. For a directory that all nodes share, write file:///PATH, and see ReadWritePaths in the unit.
# archive: s3://chat/archive
# s3-endpoint: https://s3.example.com
# s3-credentials-file: /etc/tidemark/s3-credentials
