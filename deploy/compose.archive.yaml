# Gives the nodes of compose.yaml an archive in your S3-compatible store: see docs/operate/install.md#the-archive.
#
#     ARCHIVE=s3://bucket/prefix docker compose -f deploy/compose.yaml -f deploy/compose.archive.yaml up
x-archive: &archive
  environment:
    TIDEMARK_ARCHIVE: ${ARCHIVE:?set it to s3://bucket/prefix}
    TIDEMARK_S3_ENDPOINT: ${S3_ENDPOINT:-}
    TIDEMARK_S3_REGION: ${S3_REGION:-}
    TIDEMARK_S3_ADDRESSING: ${S3_ADDRESSING:-}
    TIDEMARK_S3_CREDENTIALS_FILE: /run/secrets/s3
  extra_hosts: ["host.docker.internal:host-gateway"]
  secrets: [s3]

services:
  n1: *archive
  n2: *archive
  n3: *archive

secrets:
  s3: {file: s3.secret}
