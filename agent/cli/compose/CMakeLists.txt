# Adds the conversion of Compose files to the CLI library.
target_sources(agent_cli
  PRIVATE commands.cpp container.cpp convert.cpp deploy.cpp draft.cpp load.cpp mounts.cpp network.cpp project.cpp syntax.cpp
    variables.cpp ../yaml.cpp
  PUBLIC FILE_SET HEADERS FILES commands.hpp convert.hpp draft.hpp project.hpp syntax.hpp variables.hpp ../yaml.hpp)
target_link_libraries(agent_cli PRIVATE PkgConfig::fyaml)
