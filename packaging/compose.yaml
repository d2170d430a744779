# Three nodes with one configuration, for development and tests: there are no passwords and no TLS. See docs/guide/containers.md.
x-configuration: &configuration
  COTERIE__InitialNodes: node1:7000,node2:7000,node3:7000
  COTERIE__Peer__Address: 0.0.0.0:7000
  COTERIE__Cql__Address: 0.0.0.0:9042
  COTERIE__DynamoDb__Address: 0.0.0.0:8000
  COTERIE__Storage__NodesOnMachine: "3"
  COTERIE__InsecureNoAuthNoTls: "true"

x-node: &node
  image: localhost/coterie
  restart: on-failure
  stop_grace_period: 60s

services:
  node1:
    <<: *node
    hostname: node1
    environment:
      <<: *configuration
      COTERIE__Peer__Advertise: node1:7000
    volumes:
      - node1:/var/lib/coterie
    ports:
      - 127.0.0.1:9042:9042
      - 127.0.0.1:8000:8000

  node2:
    <<: *node
    hostname: node2
    environment:
      <<: *configuration
      COTERIE__Peer__Advertise: node2:7000
    volumes:
      - node2:/var/lib/coterie

  node3:
    <<: *node
    hostname: node3
    environment:
      <<: *configuration
      COTERIE__Peer__Advertise: node3:7000
    volumes:
      - node3:/var/lib/coterie

volumes:
  node1:
  node2:
  node3:
