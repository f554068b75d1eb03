ringkv_room(replication ARROWS storage base)
