//! How the operator tells the agent of a gateway which requests to forward to the other region.
//! See docs/decisions/serving-standby.md.

/// The annotation of the gateway's ConfigMap with the name of a [`Forwarding`]. It is not part of the ConfigMap's data,
/// because the data stay unchanged while an upgrade waits, and a failover cannot wait.
pub const ANNOTATION: &str = "shop-operator.io/forwarding";
/// The listener that takes the requests of the other region.
pub const LISTENER: &str = "region";
/// The key in `filter_metadata` that marks a route whose requests a standby region can answer.
pub const BROWSING: &str = "shop.browsing";
/// A cluster with this prefix leads to the cluster in the other region whose name follows the prefix.
pub const REMOTE: &str = "remote-";

/// Which requests for services a gateway forwards to the other region.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Forwarding {
    #[default]
    Nothing,
    OnlyBrowsing,
    AllButBrowsing,
    All,
}

impl Forwarding {
    pub fn name(self) -> &'static str {
        match self {
            Self::Nothing => "Nothing",
            Self::OnlyBrowsing => "OnlyBrowsing",
            Self::AllButBrowsing => "AllButBrowsing",
            Self::All => "All",
        }
    }

    pub fn includes(self, is_browsing: bool) -> bool {
        match self {
            Self::Nothing => false,
            Self::OnlyBrowsing => is_browsing,
            Self::AllButBrowsing => !is_browsing,
            Self::All => true,
        }
    }

    /// A name from a later release counts as `All`, because only the active region forwards nothing.
    pub fn named(name: &str) -> Self {
        let known = [Self::Nothing, Self::OnlyBrowsing, Self::AllButBrowsing];
        known.into_iter().find(|it| it.name() == name).unwrap_or(Self::All)
    }
}
