apiVersion: v2
name: holdfast
description: A replicated, durable coordination store that speaks the etcd v3 API
type: application
version: 0.4.0
appVersion: "0.4.0"
kubeVersion: ">=1.25.0-0"
