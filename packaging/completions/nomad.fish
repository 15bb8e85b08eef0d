# The program generates the completions. If it returns none, complete file names.
complete -c nomad -a '(env COMP_LINE=(commandline -cp) nomad 2>/dev/null)'
