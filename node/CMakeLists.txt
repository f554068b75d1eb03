ringkv_room(node ARROWS client wire runtime gossip replication storage base APART membership/newcomers.cc)
