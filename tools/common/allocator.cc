// How jemalloc behaves in our own programs; it looks for this name when it starts. (Who embeds ringkv chooses
// for himself.)
//
// No huge pages: to make them the kernel fills again what was given back, and after minutes of puts a node
// had 80 MB more resident than it used, and more than --memory allows. They spared a node 2 to 6 % of its
// CPU, on some virtual machines more; who has the memory sets MALLOC_CONF=thp:always. Few arenas, since each
// keeps free memory of its own.
extern "C" const char* malloc_conf;
const char* malloc_conf = "thp:never,narenas:2";
