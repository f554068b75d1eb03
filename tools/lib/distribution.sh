# shellcheck shell=bash
# Tells whether ringkv can be built on this system, and how to get its packages. It also runs in the bash 3.2 of macOS.
# RINGKV_OS_RELEASE names another file than /etc/os-release.

os_release_field() {
  sed -n "s/^$1=//p" "${RINGKV_OS_RELEASE:-/etc/os-release}" 2>/dev/null | tr -d "\"'" || true
}

is_debian_12() { [ "$(os_release_field ID) $(os_release_field VERSION_ID)" = "debian 12" ]; }

# Exits on a system where ringkv can't work.
require_linux_with_glibc() {
  local problem=''
  if [ "$(uname -s)" != Linux ]; then
    problem="ringkv runs only on Linux, and this is $(uname -s)."
  elif ! getconf GNU_LIBC_VERSION >/dev/null 2>&1; then
    problem="ringkv needs Linux with the GNU C library, and this system has another one, such as musl."
  elif [ -z "${EPOCHREALTIME:-}" ]; then
    problem="ringkv's scripts need bash 5 or later, and this is bash $BASH_VERSION."
  fi
  [ -n "$problem" ] || return 0
  echo "$problem Use a container or a virtual machine with Debian 12 or later." >&2
  exit 1
}

# advise_and_exit COMMAND lists what to install by hand. The command, which may be empty, should install it.
advise_and_exit() {
  cat >&2 <<TEXT
Please install these yourself:
  GCC 16, CMake 4.4, Ninja, git, and the development files of RocksDB 7.8, Protobuf 3.21, OpenSSL 3.0,
  Boost 1.74, spdlog, nlohmann-json 3.11, xxHash, zlib, zstd, CLI11 2.1, toml++, ICU and jemalloc. Later versions work too.
  Redis scripts need exactly Lua 5.1; the CMake option -DRINGKV_LUA=OFF leaves them out.
  kvctl loads CSV and TSV only if libcsv is there too. Only tools/test needs GoogleTest and the tools in tests/README.md.
TEXT
  if [ -n "$1" ]; then
    printf 'This command should install them:\n  %s\n' "$1" >&2
  else
    echo "If your distribution lacks some of them, conda-forge has all but libcsv; see docs/install.md." >&2
  fi
  echo "Then run tools/quickstart or tools/test with --no-install." >&2
  exit 1
}

# Returns on Debian and its descendants. Otherwise it says what to install, and exits.
require_debian_family() {
  local name command=''
  name=$(os_release_field PRETTY_NAME)
  case "$(os_release_field ID): $(os_release_field ID_LIKE) " in
    debian:* | ubuntu:* | *\ debian\ * | *\ ubuntu\ *) return ;;
    fedora:*)
      command="sudo dnf install gcc-c++ cmake ninja-build make git rocksdb-devel protobuf-devel protobuf-compiler openssl-devel"
      command+=" boost-devel spdlog-devel json-devel xxhash-devel cli11-devel tomlplusplus-devel libicu-devel jemalloc-devel"
      command+=" zlib-devel libzstd-devel compat-lua-devel libcsv-devel gflags-devel snappy-devel lz4-devel bzip2-devel" ;;
    arch:* | *\ arch\ *)
      command="sudo pacman -S --needed gcc cmake ninja make git rocksdb protobuf openssl boost spdlog nlohmann-json xxhash"
      command+=" cli11 tomlplusplus icu jemalloc zlib zstd lua51" ;;
  esac
  echo "packages: this script can't install the packages on ${name:-this system}." >&2
  advise_and_exit "$command"
}

# require_version NAME MINIMUM COMMAND…: exits unless the first number that the command prints is at least MINIMUM.
require_version() {
  local found="\`$3\` was not found"
  if [[ $("${@:3}" 2>/dev/null) =~ [0-9][0-9.]* ]]; then
    ! dpkg --compare-versions "${BASH_REMATCH[0]}" ge "$2" || return 0
    found="\`$3\` has version ${BASH_REMATCH[0]}"
  fi
  echo "packages: ringkv needs $1 $2 or later, and $found. See docs/install.md#the-toolchain." >&2
  exit 1
}

# Debian's own are too old, so we don't install them. CMake checks a compiler that CXX names.
require_build_tools() {
  [ -n "${CXX:-}" ] || require_version GCC 16 g++ -dumpversion
  require_version CMake 4.4 cmake --version
}

# Exits if apt offers only versions that are too old. Its lists must be current, unless the packages are installed.
require_recent_packages() {
  local needed offered is_too_old=''
  for needed in librocksdb-dev=7.8 libprotobuf-dev=3.21 libssl-dev=3.0 nlohmann-json3-dev=3.11; do
    offered=$(LC_ALL=C apt-cache policy "${needed%=*}" | awk '$1 == "Candidate:" && !seen++ { sub(/^[0-9]+:/, "", $2); print $2 }')
    if [[ $offered = [0-9]* ]] && dpkg --compare-versions "$offered" lt "${needed#*=}"; then
      echo "packages: ${needed%=*} is too old on this system. apt offers $offered, and ringkv needs ${needed#*=} or later." >&2
      is_too_old=yes
    fi
  done
  [ -z "$is_too_old" ] || advise_and_exit ''
}
