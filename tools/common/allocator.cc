// How jemalloc behaves in our own programs; it looks for this name when it starts. (Who embeds ringkv chooses
// for himself.)
//
// Huge pages: at full speed each request touches a dozen tables at random places (memtables, version cache,
// operations), and on virtual machines a miss of the page tables' cache costs more than one of the data's. 17
// to 25 % more puts. Few arenas, since each keeps huge pages of its own: with the usual eight an idle node
// has 80 MB resident, with two 57.
extern "C" const char* malloc_conf;
const char* malloc_conf = "thp:always,narenas:2";
