ringkv_room(c_api ARROWS base)
