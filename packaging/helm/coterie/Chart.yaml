apiVersion: v2
name: coterie
description: An always-on database without a leader, for the drivers of Apache Cassandra and the SDKs of DynamoDB
type: application
version: 0.14.0
appVersion: 0.14.0
kubeVersion: ">=1.30.0-0"
