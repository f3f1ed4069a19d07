# Prints what there is of a drill's fault in the embedded cluster: stopped processes, rules, frozen volumes.
declare -A networks
for process in $(grep -ls '/shop-node.*/pod' /proc/[0-9]*/cgroup); do
    process=${process%/*}
    read -r _ name state _ < "$process/stat" || continue
    [[ $state != T ]] || echo "$name is stopped"
    [[ $name != '(pause)' ]] || networks[$process/ns/net]=1
    # Only a frozen file system keeps this from ending.
    if [[ $name == '(patroni)' ]]; then
        touch -c "$process/root/data/.in-use" > /dev/null &
        timeout 3 tail -s 0.05 --pid $! -f /dev/null || echo "the volume of $process is frozen"
    fi
done 2> /dev/null
for network in "${!networks[@]}" /run/netns/shop-node*; do
    ! nsenter --net="$network" nft list table inet shop_drill > /dev/null 2>&1 || echo "$network has its rules"
done
