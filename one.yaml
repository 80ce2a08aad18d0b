cluster: 1
duration: 5s
