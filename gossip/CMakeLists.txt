ringkv_room(gossip ARROWS base)
