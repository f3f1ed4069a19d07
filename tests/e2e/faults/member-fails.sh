# A member of a shard fails without warning: SHARD primary|replica deleted|killed|frozen|patroni-frozen|postmaster-frozen|disk-frozen|narrow
member=$(pod "${2:?which shard?}" "${3:?which role?}")
victim=$(uid "$member")
case ${4:?how?} in
    deleted) k delete pod "$member" --force --grace-period 0 --wait=false ;;
    killed) crash "$victim" ;;
    frozen)
        defer signal CONT "$victim"
        signal STOP "$victim"
        ;;
    patroni-frozen | postmaster-frozen)
        for pid in $(processes "$victim"); do
            if [[ $4 == patroni-* ]]; then
                grep -qsx patroni "/proc/$pid/comm" || continue
            else
                grep -qsxz '/.*/bin/postgres' "/proc/$pid/cmdline" || continue
            fi
            defer eval "kill -CONT $pid || true"
            kill -STOP "$pid"
        done
        ;;
    disk-frozen)
        device=$(k exec "$member" -- df --output=source /data | tail -n 1)
        [[ $device == /dev/loop* ]] || { echo "the volume of $member is a plain folder of this machine's disk"; exit 1; }
        volume=$(findmnt --noheadings --first-only --output target "$device")
        defer primitive thaw "$volume"
        primitive freeze "$volume"
        ;;
    narrow) drop "$victim" 'limit rate over 125 kbytes/second' 'limit rate over 125 kbytes/second' ;;
esac
