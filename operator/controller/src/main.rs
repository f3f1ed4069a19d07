fn main() -> std::process::ExitCode {
    shop_operator::main()
}
