apiVersion: v2
name: ringkv
description: A replicated key-value store in the style of Dynamo, with TLS and tokens
type: application
version: 0.9.0
appVersion: 0.9.0
# The value `zones` needs 1.35, unless something else copies the zone label from machines to pods.
kubeVersion: ">=1.30.0-0"
