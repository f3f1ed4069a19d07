//! The test that runs a binary of the workspace.

use crate::reference::{check, plugin};
use shop_compatibility::help;

#[test]
#[ignore = "needs the workspace's binaries; ./shop test runs it"]
fn generated_page_of_kubectl_shop_is_current() -> anyhow::Result<()> {
    check(
        "kubectl-shop",
        "`kubectl shop --help`",
        &plugin::page(&help::walk("kubectl-shop")?),
    )
}
