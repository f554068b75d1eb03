ringkv_room(node ARROWS ports client wire runtime gossip replication storage base HEADERS ringkv_node_headers)
