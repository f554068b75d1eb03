ringkv_room(client ARROWS wire runtime replication storage base)
