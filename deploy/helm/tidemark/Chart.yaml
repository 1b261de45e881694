apiVersion: v2
name: tidemark
description: A replicated timeline database for instant messaging
type: application
version: 0.7.0
appVersion: 0.7.0
# The pre-stop hook that sleeps without a shell needs 1.30.
kubeVersion: ">=1.30.0-0"
