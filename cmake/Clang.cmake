# The toolchain of the presets clang and fuzz. By itself, clang would take the C++ library of the distribution's GCC.
set(CMAKE_CXX_COMPILER clang++-22)
execute_process(COMMAND g++ -print-file-name= OUTPUT_VARIABLE gcc_folder OUTPUT_STRIP_TRAILING_WHITESPACE
  COMMAND_ERROR_IS_FATAL ANY)
set(CMAKE_CXX_FLAGS_INIT --gcc-install-dir=${gcc_folder})
