ringkv_room(gossip ARROWS base APART older_copy.cc)
