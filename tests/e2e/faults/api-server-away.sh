# No node and no pod reaches the API server.
defer nft 'add table inet shop_fault; delete table inet shop_fault'
nft "table inet shop_fault { chain input { type filter hook input priority 0; iifname shopbr0 tcp dport 6443 drop; }; }"
